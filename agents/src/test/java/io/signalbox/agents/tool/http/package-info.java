/** Tests of the parts of plain HTTP. */
@NullMarked
package io.signalbox.agents.tool.http;

import org.jspecify.annotations.NullMarked;
