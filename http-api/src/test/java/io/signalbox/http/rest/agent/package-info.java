@NullMarked
package io.signalbox.http.rest.agent;

import org.jspecify.annotations.NullMarked;
