using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Consensus;

namespace Raft.Specs.InProcess.Runtime.Settings;

/// <summary>.NET reads the words of a configuration in any letter case, and so do we.</summary>
public sealed class SettingsWordSpecs
{
    [Fact]
    public void A_choice_a_switch_and_auto_are_read_in_any_letter_case()
    {
        var settings = With("founders = ALL, ignore-other-data = On, memory = Auto, "
            + "batch.max-uncommitted = AUTO");

        Assert.Equal((Founders.All, true), (settings.Consensus.Founders, settings.IgnoresOtherData));
        Assert.Equal(With("").Memory, settings.Memory);
    }

    [Theory]
    [InlineData("founders = 1")]
    [InlineData("founders = \"all, majority\"")]
    [InlineData("ignore-other-data = Maybe")]
    public void Any_other_word_is_refused(string setting) => Assert.Throws<RaftConfigException>(() => With(setting));

    private static RaftSettings With(string hocon) => RaftSettings.Create(
        ConfigurationFactory.ParseString($"node = a\nmembers.a = \"localhost:1\"\n{hocon}")
            .WithFallback(RaftSettings.DefaultConfig().GetConfig("raft")));
}
