@NullMarked
package io.signalbox.http.rest;

import org.jspecify.annotations.NullMarked;
