@NullMarked
package io.signalbox.runtime.access.oidc;

import org.jspecify.annotations.NullMarked;
