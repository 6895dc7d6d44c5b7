/** Tests of expressions. */
@NullMarked
package io.signalbox.jq;

import org.jspecify.annotations.NullMarked;
