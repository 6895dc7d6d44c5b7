@NullMarked
package io.signalbox.runtime.conversation;

import org.jspecify.annotations.NullMarked;
