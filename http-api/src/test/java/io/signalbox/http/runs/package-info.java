@NullMarked
package io.signalbox.http.runs;

import org.jspecify.annotations.NullMarked;
