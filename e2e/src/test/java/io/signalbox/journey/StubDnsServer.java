package io.signalbox.journey;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A stub DNS server that resolves every name to the same IPv4 addresses (RFC 1035, section 4). */
final class StubDnsServer implements AutoCloseable {
  private static final int HEADER = 12;
  private static final short ANSWER = (short) 0x8180;
  private static final short NAME_OF_THE_QUESTION = (short) 0xc00c;
  private static final short IPV4 = 1;
  private static final short INTERNET = 1;
  private static final int SECONDS_TO_KEEP = 1;

  private final List<InetAddress> addresses = new CopyOnWriteArrayList<>();
  private final DatagramSocket socket;

  StubDnsServer() throws IOException {
    socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().name("name-server").start(this::serve);
  }

  void add(String address) throws IOException {
    addresses.add(InetAddress.getByName(address));
  }

  /** HOST:PORT. */
  String address() {
    return socket.getLocalAddress().getHostAddress() + ":" + socket.getLocalPort();
  }

  @Override
  public void close() {
    socket.close();
  }

  private void serve() {
    try {
      while (true) {
        DatagramPacket asked = new DatagramPacket(new byte[512], 512);
        socket.receive(asked);
        byte[] answer = answer(ByteBuffer.wrap(asked.getData(), 0, asked.getLength()));
        socket.send(new DatagramPacket(answer, answer.length, asked.getSocketAddress()));
      }
    } catch (SocketException e) {
      if (!socket.isClosed()) {
        throw new UncheckedIOException(e);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private byte[] answer(ByteBuffer asked) {
    int end = HEADER;
    while (asked.get(end) != 0) {
      end += 1 + asked.get(end);
    }
    short type = asked.getShort(end + 1);
    byte[] question = new byte[end + 5 - HEADER];
    asked.get(HEADER, question);
    List<InetAddress> found = type == IPV4 ? List.copyOf(addresses) : List.of();
    ByteBuffer answer = ByteBuffer.allocate(HEADER + question.length + 16 * found.size());
    answer.putShort(asked.getShort(0)).putShort(ANSWER);
    answer.putShort((short) 1).putShort((short) found.size()).putInt(0).put(question);
    for (InetAddress address : found) {
      answer.putShort(NAME_OF_THE_QUESTION).putShort(IPV4).putShort(INTERNET);
      answer.putInt(SECONDS_TO_KEEP).putShort((short) 4).put(address.getAddress());
    }
    return answer.array();
  }
}
