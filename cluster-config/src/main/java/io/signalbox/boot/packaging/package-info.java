/**
 * Build steps of {@code signalbox package}. They are written in Java, so that they give the same
 * result on every platform.
 */
@NullMarked
package io.signalbox.boot.packaging;

import org.jspecify.annotations.NullMarked;
