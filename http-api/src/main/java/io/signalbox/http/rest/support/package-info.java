/** Request parsing and response helpers that several REST feature packages share. */
@NullMarked
package io.signalbox.http.rest.support;

import org.jspecify.annotations.NullMarked;
