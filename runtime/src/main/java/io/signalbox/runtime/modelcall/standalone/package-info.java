/** The model calls that are made on their request's thread and recorded in the call log. */
@NullMarked
package io.signalbox.runtime.modelcall.standalone;

import org.jspecify.annotations.NullMarked;
