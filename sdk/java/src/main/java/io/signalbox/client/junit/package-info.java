/** A JUnit extension that starts a gateway for the tests of an application. */
@NullMarked
package io.signalbox.client.junit;

import org.jspecify.annotations.NullMarked;
