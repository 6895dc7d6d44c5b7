/** Where spans hang in a trace, in a form that messages carry and the journal keeps. */
@NullMarked
package io.signalbox.protocol.trace;

import org.jspecify.annotations.NullMarked;
