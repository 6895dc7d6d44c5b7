/** REST routes for operators, such as cluster status and connectors. */
@NullMarked
package io.signalbox.http.rest.ops;

import org.jspecify.annotations.NullMarked;
