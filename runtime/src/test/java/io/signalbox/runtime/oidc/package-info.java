@NullMarked
package io.signalbox.runtime.oidc;

import org.jspecify.annotations.NullMarked;
