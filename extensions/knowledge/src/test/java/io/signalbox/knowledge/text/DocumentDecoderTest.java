package io.signalbox.knowledge.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A text is decoded as it was written, or it is refused. */
class DocumentDecoderTest {
  private static byte[] bytes(String text, String charset) {
    return text.getBytes(Charset.forName(charset));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      GBK | 部门,电话;财务部,请在工作日联系
      Big5 | 員工每年可以申請十五天的休假
      Shift_JIS | 部署,電話;経理部,平日に連絡してください
      EUC-JP | 会議は月曜日の午後に行います
      EUC-KR | 휴가는 일 년에 십오 일입니다
      ISO-2022-JP | 会議は月曜日です
      windows-1251 | Отдел;Телефон;Бухгалтерия работает до пяти
      KOI8-R | Отпуск составляет двадцать восемь дней
      windows-1251 | Отпуск сотрудников отдела
      x-MacCyrillic | Отпуск составляет двадцать восемь дней
      IBM866 | Отпуск составляет двадцать восемь дней
      windows-1250 | Urlop wynosi dwadzieścia sześć dni, a zgłoszenie składa się wcześniej
      ISO-8859-2 | Urlop wynosi dwadzieścia sześć dni, a prośbę należy złożyć wcześniej
      windows-1250 | Dovolená činí pětadvacet dní a žádost se podává předem
      windows-1254 | Yıllık izin yirmi gündür ve başvuru önceden yapılır
      windows-1254 | Ayşe Yılmaz;İstanbul;Çağrı Doğan;Muğla
      windows-1254 | Ayşe Yılmaz;İstanbul
      windows-1250 | A szabadságot a vezető hagyja jóvá. A műszak hétfőn kezdődik, és délután ér véget.
      ISO-8859-15 | Le déjeuner est de 12 € et le dîner coûte 30 €. Un œuf à côté.
      ISO-8859-15 | Un œuf à côté
      windows-1252 | Þórður býr í Reykjavík við Alþingi
      windows-1252 | As informações e opiniões estão disponíveis
      windows-1252 | Add ½ cup and 1½in of crème
      windows-1253 | Η άδεια είναι είκοσι πέντε ημέρες τον χρόνο
      windows-1255 | החופשה השנתית היא עשרים ימים לכל העובדים
      windows-1256 | الإجازة السنوية ثلاثون يوما لكل الموظفين
      windows-1252 | José, Søren and Müller paid 3 € – “fine”
      windows-1252 | Größe: 12 m², déjà vu à Paris
      windows-1252 | Price £5
      x-MacRoman | Die Größe der Räume für Gäste ändert sich
      UTF-16LE | Leave is 25 days
      UTF-16BE | Отпуск: 28 дней в году
      UTF-16LE | 员工每年可以申请十五天的休假，请在工作日联系财务部
      UTF-16BE | 会議は月曜日の午後に行います。平日に連絡してください
      UTF-16LE | Бухгалтерия;Делопроизводство
      GB18030 | 员工每年可以申请十五天的休假，费用是50€，请在工作日联系𠮷先生
      UTF-32 | Leave is 25 days
      """)
  void anUnnamedEncodingIsDetected(String charset, String text) {
    assertThat(DocumentDecoder.decode(bytes(text, charset), "").text()).isEqualTo(text);
  }

  @Test
  void aNamedOrDeclaredEncodingDecidesWhereStatisticsCannot() {
    assertThat(
            DocumentDecoder.decode(bytes("kuća", "windows-1250"), "text/csv; charset=windows-1250")
                .text())
        .isEqualTo("kuća");
    String page = "<meta charset=\"gb2312\">鑫";
    assertThat(DocumentDecoder.decode(bytes(page, "GBK"), ""))
        .matches(it -> it.text().equals(page) && !it.detected());
  }

  @Test
  void aLabelThatTheBytesContradictIsIgnored() {
    String russian = "Отпуск составляет двадцать восемь дней";
    assertThat(
            DocumentDecoder.decode(bytes("Köln", "UTF-8"), "text/plain; charset=ISO-8859-1").text())
        .isEqualTo("Köln");
    for (String label : List.of("utf-8", "ISO-8859-1")) {
      assertThat(
              DocumentDecoder.decode(bytes(russian, "windows-1251"), "text/plain; charset=" + label)
                  .text())
          .isEqualTo(russian);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "windows-1251, KOI8-R, Отпуск составляет двадцать восемь дней",
    "KOI8-R, windows-1251, Отпуск составляет двадцать восемь дней",
    "ISO-8859-2, GBK, 员工每年可以申请十五天的休假请在工作日联系财务部",
    "gb2312, Shift_JIS, 会議は月曜日の午後に行います。平日に連絡してください",
    "windows-1251, windows-1251, ОТПУСК СОСТАВЛЯЕТ ДВАДЦАТЬ ВОСЕМЬ ДНЕЙ"
  })
  void aPageIsReadInItsRealEncodingWhateverItDeclares(String declared, String real, String text) {
    String page = "<meta charset=" + declared + "><p>" + text;

    assertThat(DocumentDecoder.decode(bytes(page, real), "text/html").text()).isEqualTo(page);
  }

  @Test
  void textOfUncertainEncodingIsRefusedByCause() {
    byte[] noise = new byte[300];
    Random random = new Random(1);
    for (int i = 0; i < noise.length; i++) {
      noise[i] = (byte) (128 + random.nextInt(128));
    }
    assertThatThrownBy(() -> DocumentDecoder.decode(noise, ""))
        .hasMessageContaining("could not be detected");
    assertThatThrownBy(() -> DocumentDecoder.decode(noise, "text/plain; charset=klingon"))
        .hasMessageContaining("klingon is not known");
    assertThatThrownBy(() -> DocumentDecoder.decode(bytes("Yılmaz Aydın Sarı", "windows-1254"), ""))
        .hasMessageContaining("windows-1250 or windows-1254");
    byte[] mixed = Bytes.concat(bytes("Größe für Gäste\n", "UTF-8"), bytes("Köln", "windows-1252"));
    assertThatThrownBy(() -> DocumentDecoder.decode(mixed, "")).hasMessageContaining("line 2");
  }
}
