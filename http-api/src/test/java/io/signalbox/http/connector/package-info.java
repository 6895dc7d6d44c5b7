@NullMarked
package io.signalbox.http.connector;

import org.jspecify.annotations.NullMarked;
