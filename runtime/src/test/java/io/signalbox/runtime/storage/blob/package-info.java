@NullMarked
package io.signalbox.runtime.storage.blob;

import org.jspecify.annotations.NullMarked;
