/** Stores large values and collects them once nothing refers to them. */
@NullMarked
package io.signalbox.runtime.storage.blob;

import org.jspecify.annotations.NullMarked;
