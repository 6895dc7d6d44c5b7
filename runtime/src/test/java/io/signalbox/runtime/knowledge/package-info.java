@NullMarked
package io.signalbox.runtime.knowledge;

import org.jspecify.annotations.NullMarked;
