@NullMarked
package io.signalbox.runtime.erasure.retention;

import org.jspecify.annotations.NullMarked;
