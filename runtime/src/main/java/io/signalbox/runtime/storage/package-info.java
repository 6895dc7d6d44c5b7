/** Database access. Blocking work runs on virtual threads, outside actors. */
@NullMarked
package io.signalbox.runtime.storage;

import org.jspecify.annotations.NullMarked;
