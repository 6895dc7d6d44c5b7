/**
 * Resource files: reading and writing them, and comparing them with a gateway. The gateway
 * describes its kinds, so this package needs no change when a kind is added.
 */
@NullMarked
package io.signalbox.cli.resource;

import org.jspecify.annotations.NullMarked;
