/** Exposes agents, crews and workflows as skills of the Agent2Agent protocol over JSON-RPC. */
@NullMarked
package io.signalbox.http.a2a;

import org.jspecify.annotations.NullMarked;
