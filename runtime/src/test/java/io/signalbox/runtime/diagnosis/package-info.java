@NullMarked
package io.signalbox.runtime.diagnosis;

import org.jspecify.annotations.NullMarked;
