/** Tests of plans. */
@NullMarked
package io.signalbox.runtime.plan;

import org.jspecify.annotations.NullMarked;
