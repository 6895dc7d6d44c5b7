/** Tests of the incident search's pure parts. */
@NullMarked
package io.signalbox.runtime.activity;

import org.jspecify.annotations.NullMarked;
