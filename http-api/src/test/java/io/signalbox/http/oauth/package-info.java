@NullMarked
package io.signalbox.http.oauth;

import org.jspecify.annotations.NullMarked;
