@NullMarked
package io.signalbox.http.admission;

import org.jspecify.annotations.NullMarked;
