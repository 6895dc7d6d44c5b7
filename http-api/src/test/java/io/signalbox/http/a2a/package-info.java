@NullMarked
package io.signalbox.http.a2a;

import org.jspecify.annotations.NullMarked;
