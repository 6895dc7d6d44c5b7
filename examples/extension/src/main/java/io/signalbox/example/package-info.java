/** An example of an extension that lives outside the core. */
@NullMarked
package io.signalbox.example;

import org.jspecify.annotations.NullMarked;
