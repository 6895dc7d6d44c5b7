/** Tests of plans. */
@NullMarked
package io.signalbox.analysis.plan;

import org.jspecify.annotations.NullMarked;
