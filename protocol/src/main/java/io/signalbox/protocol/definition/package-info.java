/** The parsed model of a workflow definition, which the interpreter executes. */
@NullMarked
package io.signalbox.protocol.definition;

import org.jspecify.annotations.NullMarked;
