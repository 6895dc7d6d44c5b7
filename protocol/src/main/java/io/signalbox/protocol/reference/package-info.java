/** The references between a tenant's resources, and the pure checks that follow from them. */
@NullMarked
package io.signalbox.protocol.reference;

import org.jspecify.annotations.NullMarked;
