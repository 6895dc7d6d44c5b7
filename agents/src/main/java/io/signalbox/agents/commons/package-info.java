/** The hand of the gateway's own tools, and what memory and knowledge need of the outside. */
@NullMarked
package io.signalbox.agents.commons;

import org.jspecify.annotations.NullMarked;
