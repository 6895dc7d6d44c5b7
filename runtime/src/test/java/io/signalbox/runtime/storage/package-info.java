@NullMarked
package io.signalbox.runtime.storage;

import org.jspecify.annotations.NullMarked;
