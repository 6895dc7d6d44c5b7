/** Tests of the usage routes. */
@NullMarked
package io.signalbox.http.rest.usage;

import org.jspecify.annotations.NullMarked;
