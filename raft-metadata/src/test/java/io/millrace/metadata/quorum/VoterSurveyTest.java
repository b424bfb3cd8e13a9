package io.millrace.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.quorum.proto.VoterStatus;
import io.millrace.metadata.quorum.proto.VoterStatus.Formation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Hints about a wrong list of voters. */
class VoterSurveyTest {

  private static final VoterAddress ONE = new VoterAddress(1, "a", 9093);
  private static final VoterAddress TWO = new VoterAddress(2, "b", 9093);

  @Test
  void majorityWithNewDisks_leadsToTheRecovery() {
    VoterStatus.Builder self = VoterStatus.newBuilder().setFormation(VoterStatus.Formation.MEMBER);
    self.addMembers(Voters.identity(new VoterAddress(1, "h", 1), "old"));
    List<VoterAddress> others = List.of(new VoterAddress(2, "h", 2), new VoterAddress(3, "h", 3));
    others.forEach(other -> self.addMembers(Voters.identity(other, "old")));
    Map<VoterAddress, VoterStatus> answers = new HashMap<>();

    for (VoterAddress other : others) {
      assertThat(VoterSurvey.of(1, self.build(), others, answers).advice()).isEmpty();
      answers.put(
          other,
          VoterStatus.newBuilder()
              .setSelf(Voters.identity(other, "new"))
              .setFormation(VoterStatus.Formation.JOINING)
              .build());
    }

    assertThat(VoterSurvey.of(1, self.build(), others, answers).advice())
        .contains("[2, 3]", "quorum recover");
  }

  @Test
  void correctList_needsNoAdvice() {
    assertThat(advice(Map.of(ONE, member(1), TWO, member(2)))).isEmpty();
    assertThat(advice(Map.of())).isEmpty();
  }

  @Test
  void swappedIds_areNamedWithTheRightList() {
    VoterAddress first = new VoterAddress(1, "b", 9093);
    VoterAddress second = new VoterAddress(2, "a", 9093);
    assertThat(advice(Map.of(first, member(2), second, member(1))))
        .contains("b:9093 is node 2, not 1", "a:9093 is node 1, not 2")
        .endsWith("Set it to 1@a:9093,2@b:9093");
  }

  @Test
  void ownIdAmongTheVoters_isNotMissing() {
    VoterSurvey survey = VoterSurvey.of(2, null, List.of(ONE), Map.of(ONE, member(1)));

    assertThat(survey.advice()).isEmpty();
  }

  @Test
  void majorityIsLacking_whenMoreThanHalfOfTheOthersAreSilent() {
    VoterAddress three = new VoterAddress(3, "c", 9093);

    assertThat(new VoterSurvey(List.of(TWO, three), List.of(), 2).lacksMajority()).isTrue();
    assertThat(new VoterSurvey(List.of(TWO), List.of(), 2).lacksMajority()).isFalse();
    assertThat(new VoterSurvey(List.of(TWO), List.of(), 1).lacksMajority()).isTrue();
    assertThat(VoterSurvey.NOTHING.lacksMajority()).isFalse();
  }

  @Test
  void missingVoter_isNamedWithTheRightList() {
    assertThat(advice(Map.of(ONE, member(1))))
        .isEqualTo(
            "controller.quorum.voters is wrong: voter 2 is missing. Set it to 1@a:9093,2@b:9093");
  }

  @Test
  void diskOfARemovedVoter_isNotForeign() {
    assertThat(surveyOfThirdVoter("x").foreign()).isFalse();
  }

  @Test
  void diskThatKnowsOnlyOtherIncarnations_isForeign() {
    assertThat(surveyOfThirdVoter("y").foreign()).isTrue();
  }

  private static VoterSurvey surveyOfThirdVoter(String incarnation) {
    var three = Voters.identity(new VoterAddress(3, "c", 9093), incarnation);
    VoterStatus self =
        VoterStatus.newBuilder()
            .setSelf(three)
            .setFormation(Formation.MEMBER)
            .addMembers(Voters.identity(ONE, incarnation))
            .addMembers(Voters.identity(TWO, incarnation))
            .addMembers(three)
            .build();
    return VoterSurvey.of(3, self, List.of(ONE, TWO), Map.of(ONE, member(1), TWO, member(2)));
  }

  private static String advice(Map<VoterAddress, VoterStatus> answers) {
    return VoterSurvey.of(3, null, List.copyOf(answers.keySet()), answers).advice();
  }

  private static VoterStatus member(int id) {
    return VoterStatus.newBuilder()
        .setSelf(Voters.identity(id == 1 ? ONE : TWO, "x"))
        .setFormation(Formation.MEMBER)
        .addMembers(Voters.identity(ONE, "x"))
        .addMembers(Voters.identity(TWO, "x"))
        .build();
  }
}
