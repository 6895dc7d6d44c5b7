/** The commands and replies of the catalog of deployed workflows, agents and tools. */
@NullMarked
package io.signalbox.protocol.catalog;

import org.jspecify.annotations.NullMarked;
