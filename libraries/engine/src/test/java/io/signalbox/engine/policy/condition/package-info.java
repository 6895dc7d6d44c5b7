@NullMarked
package io.signalbox.engine.policy.condition;

import org.jspecify.annotations.NullMarked;
