/** Tests of reading and writing resource files. */
@NullMarked
package io.signalbox.cli.resource;

import org.jspecify.annotations.NullMarked;
