/** Warnings about unknown references, the users of a resource, and deletion of one in use. */
@NullMarked
package io.signalbox.http.rest.reference;

import org.jspecify.annotations.NullMarked;
