package io.signalbox.text.conversation;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.testing.TestTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConversationMatchersTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '§',
      textBlock =
          """
          DONE | Checked. DONE | true
          DONE | **Done.** | true
          DONE | __DONE__ | true
          DONE | `done`! | true
          DONE | We are done, thanks | true
          DONE | ＤＯＮＥ | true
          DONE | No issues found DONE | true
          DONE | It was not easy, but we are DONE | true
          DONE | DONE. Anything else? | true
          DONE | 检查完毕DONE | true
          DONE | The status is ABANDONED | false
          DONE | UNDONE NOT_DONE DONE_AT half-done DONEness éDONE | false
          DONE | We are **not** DONE | false
          DONE | It isn’t quite DONE yet | false
          DONE | I don't think we are DONE | false
          DONE | Wir sind noch nicht DONE | false
          DONE | Are we DONE? | false
          DONE | DONE: no | false
          DONE | I will say DONE when it is checked | false
          DONE | Please reply with "DONE". | false
          DONE | Tell me once you are done. | false
          DONE | I have done the first half | false
          DONE | Well done. Now the second half. | false
          DONE | <think>They want DONE.</think>Here is a draft | false
          APPROVE | I approve this draft | true
          APPROVE | Fix the intro and then I will APPROVE. | false
          APPROVE | Fix the intro and I'll gladly APPROVE | false
          APPROVE | Fix it, and then I can APPROVE | false
          APPROVE | If you fix the intro, I APPROVE. | false
          APPROVE | APPROVE, provided the tests pass | false
          APPROVE | I approve the intro, but the rest is weak | false
          APPROVE | After a second look, I APPROVE. | true
          APPROVE | APPROVE. Next we can publish it. | true
          DONE | Step 1 is done. Next I will write step 2. | false
          DONE | Step 1: DONE. Step 2: open. | false
          DONE | The intro is done. | false
          DONE | I am DONE with step 1 | false
          DONE | It will be DONE | false
          DONE | All steps are done. | true
          DONE | That was the second step DONE | true
          DONE | If you need more, let me know DONE | true
          DONE | DONE, let me know if you need more | true
          DONE | It will be sunny. DONE | true
          APPROVE | I cannot APPROVE this | false
          APPROVE | I refuse to APPROVE | false
          APPROVE | Too early to APPROVE. | false
          APPROVE | I see no reason to APPROVE | false
          APPROVE | I'm not in a position to APPROVE | false
          APPROVE | I need more tests to APPROVE. | false
          APPROVE | I cannot, in good conscience, APPROVE this. | false
          APPROVE | I withhold my APPROVE | false
          APPROVE | APPROVE denied. | false
          APPROVE | I am happy to APPROVE | true
          APPROVE | I found no errors and have decided to APPROVE. | true
          APPROVE | I can't find any errors APPROVE | true
          DONE | It has yet to be DONE | false
          DONE | I have set the ticket to DONE | true
          DONE | Done: intro. Remaining: body. | false
          DONE | Body: pending. Intro: DONE | false
          DONE | Done: intro and body. Remaining: none. | true
          END CHAT | **end  chat** now | true
          [END] | Goodbye.[END] | true
          *** | a *** b | true
          ГОТОВО | Всё готово. | true
          ГОТОВО | Ещё не готово. | false
          ГОТОВ | подготовка | false
          完成 | 任务已经完成了。 | true
          完成 | 任务还没有完成 | false
          完了 | 完了していません | false
          완료 | 작업을 완료했습니다 | true
          """)
  void anEndWordCountsWhereItIsStated(String word, String text, boolean stated) {
    assertThat(EndWordMatcher.isStated(text, word)).isEqualTo(stated);
  }

  @Test
  void anEntryInAListWithOpenWorkIsNoEndWord() {
    assertThat(
            List.of(
                "- [x] intro: DONE\n- [ ] body: TODO",
                "1. body - in progress\n2. intro - DONE",
                "| intro | DONE |\n| body | open |"))
        .noneMatch(it -> EndWordMatcher.isStated(it, "DONE"));
    assertThat(
            List.of(
                "- [x] intro: DONE\n- [x] body: DONE",
                "Your packing list:\n- [ ] passport\n\nDONE",
                "- [ ] passport\nStatus: DONE"))
        .allMatch(it -> EndWordMatcher.isStated(it, "DONE"));
  }

  @Test
  void aReplyIsBareIfItAddsOnlyCourtesies() {
    assertThat(List.of("DONE", "**Done!**", "Looks good to me, thanks. DONE", " "))
        .allMatch(it -> EndWordMatcher.isBare(it, List.of("DONE")));
    assertThat(List.of("It costs 410. DONE", "Checked. DONE", "Yes"))
        .noneMatch(it -> EndWordMatcher.isBare(it, List.of("DONE")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '§',
      textBlock =
          """
          yes,no | Yes | yes
          yes,no | **NO!** | no
          yes,no | Yes, no doubt about it. | yes
          yes,no | I vote no because it is late | no
          yes,no | My vote is "yes". | yes
          yes,no | No, I would not say yes. | no
          yes,no | I have no idea |
          yes,no | I know nothing about eyes |
          yes,no | yes and no |
          yes,no | Yes/No |
          yes,no | A yes or no is hard |
          yes,no | not yes |
          yes,no | Yes? |
          yes,no | maybe yes |
          yes,no | There is no way I can vote yes |
          yes,no | Alice voted yes, but I disagree. |
          yes,no | Alice votes yes |
          yes,no | Alice: yes |
          yes,no | I refuse to vote yes |
          yes,no | You should vote yes |
          yes,no | I was going to vote yes |
          yes,no | If the tests pass, I vote yes |
          yes,no | I would vote yes, but it is late |
          yes,no | Yes. Just kidding. |
          yes,no | No, I disagree. | no
          yes,no | It is ready, so I vote yes | yes
          yes,no | Having heard everyone, I vote yes. | yes
          yes,no | Final answer: yes | yes
          yes,no | I vote no because it fails when it is busy | no
          build,buy | Build, I think. | build
          build,buy | I say buy is too expensive |
          build,buy | Changing my vote from build to buy |
          build,buy | I prefer build over buy | build
          build,buy | Don't build, buy. | buy
          build,buy | We should buy the product | buy
          build,buy | Build is my choice | build
          build,buy | ~~build~~ buy | buy
          build,buy | Buy is too expensive |
          build,buy | I am against buy |
          build,buy | Anything but buy |
          build,buy | rebuild |
          ship,do not ship | Do not ship. | do not ship
          ship,ship later | Ship later, please | ship later
          A,B | I need a moment |
          A,B | Option b. | B
          C,C++ | c++ | C++
          да,нет | Да! | да
          ναί,όχι | ΌΧΙ | όχι
          赞成,反对 | 我赞成这个方案 | 赞成
          赞成,反对 | 我不赞成 |
          """)
  void aVoteCountsOnlyIfItIsClear(String options, String answer, String choice) {
    assertThat(ChoiceMatcher.match(answer, List.of(options.split(",", -1))).orElse(null))
        .isEqualTo(choice);
  }

  @Test
  void longRepetitiveTextIsMatchedQuickly() {
    Assertions.assertTimeoutPreemptively(
        Duration.ofSeconds(TestTime.scale(30)),
        () -> {
          for (String unit : List.of("_", "not DONE ", " ", "~", "a-")) {
            String text = "x" + unit.repeat(200_000 / unit.length()) + "x";
            assertThat(EndWordMatcher.isBare(text, List.of("DONE"))).isFalse();
            assertThat(ChoiceMatcher.match(text, List.of("done", "open"))).isEmpty();
          }
        });
  }
}
