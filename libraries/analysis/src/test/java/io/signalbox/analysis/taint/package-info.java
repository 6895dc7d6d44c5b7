@NullMarked
package io.signalbox.analysis.taint;

import org.jspecify.annotations.NullMarked;
