@NullMarked
package io.signalbox.http.rest.support;

import org.jspecify.annotations.NullMarked;
