@NullMarked
package io.signalbox.http.hooks;

import org.jspecify.annotations.NullMarked;
