@NullMarked
package io.signalbox.agents.notify;

import org.jspecify.annotations.NullMarked;
