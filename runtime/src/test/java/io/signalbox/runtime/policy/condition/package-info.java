@NullMarked
package io.signalbox.runtime.policy.condition;

import org.jspecify.annotations.NullMarked;
