/** Browser tokens: the route that issues them, their limits, and the headers of CORS. */
@NullMarked
package io.signalbox.http.browser;

import org.jspecify.annotations.NullMarked;
