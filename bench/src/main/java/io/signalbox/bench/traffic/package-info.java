/**
 * Model traffic as agents make it: a generator of conversations, a client and a stand-in model.
 * They use plain sockets and prebuilt bytes, to leave the processors to the gateway under test.
 */
@NullMarked
package io.signalbox.bench.traffic;

import org.jspecify.annotations.NullMarked;
