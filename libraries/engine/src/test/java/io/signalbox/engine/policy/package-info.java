@NullMarked
package io.signalbox.engine.policy;

import org.jspecify.annotations.NullMarked;
