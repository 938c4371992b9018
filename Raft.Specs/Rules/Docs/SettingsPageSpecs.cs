using System.Text;
using Microsoft.Extensions.Configuration;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Rules.Docs;

/// <summary>
/// The page on the library's settings ends with tables that are generated from reference.conf. With
/// <c>RAFT_DOCS=write</c> this spec writes them.
/// </summary>
public sealed class SettingsPageSpecs
{
    private const string Page = "Raft.Actors/docs/settings.md";

    private const string Mark =
        "<!-- The rest is generated from reference.conf: RAFT_DOCS=write ./raft test SettingsPageSpecs -->\n\n";

    [Fact]
    public void The_tables_have_the_settings_defaults_and_comments_of_their_source()
    {
        var text = Document.At(Page).Text + "\n";
        var expected = text.Split(Mark)[0] + Mark + SettingsTables.Markdown();
        if (Environment.GetEnvironmentVariable("RAFT_DOCS") == "write")
        {
            File.WriteAllText(Path.Combine(Repository.Root, Page), expected);
            return;
        }

        Assert.True(text == expected, $"{Page} is outdated. Update it: RAFT_DOCS=write ./raft test SettingsPageSpecs");
    }

    [Fact]
    public void A_host_reads_every_key_with_its_default_as_the_tables_spell_them()
    {
        var pairs = SettingsTables.All.Where(one => one.Path != "node")
            .Select(one => $"\"{SettingsTables.KeyOf(one.Path)}\": {SettingsTables.JsonOf(one)}").ToList();

        Assert.True(pairs.Count > 50, $"only {pairs.Count} settings were found");
        Assert.Equal(Read([]), Read(pairs));
    }

    private static RaftSettings Read(IEnumerable<string> pairs)
    {
        var keys = string.Join(", ", pairs.Append("\"node\": \"node-1\""));
        using var json = new MemoryStream(Encoding.UTF8.GetBytes($$"""{ "raft": { {{keys}} } }"""));
        var options = new RaftGroupOptions();
        SettingsSection.Read(new ConfigurationBuilder().AddJsonStream(json).Build().GetSection("raft"), options);
        return HostedSettings.Read(options, RaftSettings.DefaultConfig()).Settings with { Warnings = [] };
    }
}
