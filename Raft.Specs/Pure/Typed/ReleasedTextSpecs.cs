using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Typed;

/// <summary>Texts that releases store or send in place of a code. Rewording them would break a mixed cluster.</summary>
public sealed class ReleasedTextSpecs
{
    [Fact]
    public void The_refusals_of_a_request_about_an_effect_are_recognised()
    {
        Assert.Equal(EffectRequestOutcome.NoEffect, OutcomeOf("it has ended, or has never existed"));
        Assert.Equal(EffectRequestOutcome.Running, OutcomeOf("an attempt is running"));

        static EffectRequestOutcome OutcomeOf(string reason) =>
            EffectRequest.OutcomeOf(new CommandAnswer.Failed(1, 1, $"ana cannot retry the effect 7-0: {reason}"));
    }

    [Fact]
    public void An_invalid_page_token_keeps_its_message() => Assert.Equal(
        "The page token is damaged, outdated or from another list. Begin again with the first page",
        new InvalidPageTokenException().Message);
}
