/** Master keys, read, made and changed. */
@NullMarked
package io.signalbox.runtime.encryption;

import org.jspecify.annotations.NullMarked;
