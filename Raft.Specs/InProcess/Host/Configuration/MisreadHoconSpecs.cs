using System.Text;
using Raft.Host.Configuration;
using Raft.Host.Nodes;

namespace Raft.Specs.InProcess.Host.Configuration;

/// <summary>What HOCON would read in another way than its author means either works or gets an error.</summary>
public sealed class MisreadHoconSpecs : IDisposable
{
    private const string Paths = @"in a path write / or \\ for each \";

    private readonly TempFolder _folder = TempFolder.Create("misread");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(@"raft.data-dir = ""C:\raft\node-1""", Paths)]
    [InlineData(@"raft.data-dir = ""data\node-1""", Paths)]
    [InlineData(@"raft.data-dir = ""D:\data\node-1""", Paths)]
    [InlineData(@"raft.data-dir = ""C:\users""", Paths)]
    [InlineData("raft.data-dir = \"\\\\nas\\\\raft\"", "write a share as //server/share")]
    [InlineData(@"raft.data-dir = ""C:\\data\""", Paths)]
    [InlineData(@"raft.data-dir = C:\raft\node-1", Paths)]
    [InlineData(@"raft.host.audit.folder = ""C:\temp""", Paths)]
    [InlineData("raft.data-dir = 'data/x'", "use double quotes")]
    [InlineData("raft.data-dir = \"~/raft\"", "write the whole path")]
    [InlineData("Raft { host.audit.enabled = on }", "write raft in small letters")]
    [InlineData("raft.group = ${NODE_NAME}", "write --set raft.group=VALUE")]
    [InlineData("raft.max-state-size = 1.5GiB", "a whole number with B, KiB, MiB or GiB")]
    [InlineData("# Müller", "save the file as UTF-8")]
    public void The_error_has_the_line_and_the_remedy(string line, string remedy)
    {
        var refused = Assert.Throws<UsageException>(() => Plan(line));

        Assert.Contains("node.conf:3: ", refused.Message, StringComparison.Ordinal);
        Assert.Contains(remedy, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(@"raft.data-dir = ""C:\\raft\\node-1""", @"C:\raft\node-1")]
    [InlineData(@"raft.data-dir = """"""C:\raft\node-1""""""", @"C:\raft\node-1")]
    [InlineData(@"raft.data-dir = ""C:/raft/\u006eode""", "C:/raft/node")]
    [InlineData("raft { host { audit.enabled = off }, data-dir = c }", "c")]
    [InlineData("raft = { host = { audit.enabled = off } , data-dir = c },", "c")]
    [InlineData("Raft { folder = c }\nraft.data-dir = ${Raft.folder}", "c")]
    public void A_valid_text_gives_its_folder(string line, string folder) =>
        Assert.Equal(folder, Plan(line).Config.GetString("raft.data-dir"));

    [Fact]
    public void A_path_with_an_unusual_name_is_right_if_it_exists() =>
        Assert.Null(WrittenPaths.ProblemOf("data\node-1", _ => _folder));

    private NodePlan Plan(string line)
    {
        var file = Path.Combine(_folder, "node.conf");
        File.WriteAllText(file, $"raft.node = a\nraft.members.a = \"127.0.0.1:9001\"\n{line}\n", Encoding.Latin1);
        return NodePlan.MakeOffline([file], [], null);
    }
}
