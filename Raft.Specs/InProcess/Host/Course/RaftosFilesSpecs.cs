using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Course.Controller;
using Raft.Host.Course.Lab;

namespace Raft.Specs.InProcess.Host.Course;

/// <summary>The exact bytes of the files of a raftos node.</summary>
public sealed class RaftosFilesSpecs
{
    [Fact]
    public void The_log_vote_and_state_of_a_node_have_the_format_of_the_lab()
    {
        var entries = new[]
        {
            new EntryBody(1, 1, "noop"),
            new EntryBody(2, 1, "openSession"),
            new EntryBody(3, 1, "command", 2, 1, new CommandBody("put", "data_id", "1")),
            new EntryBody(4, 15, "command", 2, 2, new CommandBody("compareAndPut", "data_id", "3", IfIndex: 3)),
            new EntryBody(5, 15, "command", 2, 3, new CommandBody("delete", "old")),
            new EntryBody(6, 15, "command", 2, 4, new CommandBody("unreadable", Problem: "of a spec")),
        };

        var files = RaftosFiles.Of(
            "127.0.0.1:8000", 15, "127.0.0.1:8001", entries, [new ListItemBody("data_id", "3", null, 4)]);

        Assert.Equal(
            """
            {"term": 1, "command": {"data_id": 1}}
            {"term": 15, "command": {"data_id": 3}}
            {"term": 15, "command": {"old": null}}

            """.ReplaceLineEndings("\n"),
            files.Log);
        Assert.Equal("""{"term": 15, "voted_for": "127.0.0.1:8001"}""", files.Storage);
        Assert.Equal("""{"data_id": 3}""", files.StateMachine);
        Assert.Equal(
            ["x/127.0.0.1_8000.log", "x/127.0.0.1_8000.storage", "x/127.0.0.1_8000.state_machine"],
            files.NamesIn("x").Select(name => name.Replace('\\', '/')));
    }

    [Fact]
    public void A_node_that_has_not_voted_has_a_null_voted_for() => Assert.Equal(
        """{"term": 0, "voted_for": null}""", RaftosFiles.Of("a:1", 0, null, [], []).Storage);

    [Theory]
    [InlineData("4", "4")]
    [InlineData("-4.50", "-4.50")]
    [InlineData("true", "true")]
    [InlineData("[1,{\"a\":\"b\"}]", """[1, {"a": "b"}]""")]
    [InlineData("four", "\"four\"")]
    [InlineData("\"4\"", "\"4\"")]
    [InlineData("", "\"\"")]
    [InlineData("4 5", "\"4 5\"")]
    [InlineData("grün\n\u007f😀", """
        "gr\u00fcn\n\u007f\ud83d\ude00"
        """)]
    public void A_value_has_the_format_of_Python(string value, string json) =>
        Assert.Equal(json, PythonJson.Value(value));

    [Theory]
    [InlineData("/tmp/elsewhere:1")]
    [InlineData("../elsewhere:1")]
    [InlineData("a\\b:1")]
    [InlineData("\u001b[2J:1")]
    [InlineData("")]
    public void An_address_with_a_path_to_another_folder_writes_nothing(string address)
    {
        using var root = TempFolder.Create("files");
        var files = RaftosFiles.Of(address.Replace("/tmp", root, StringComparison.Ordinal), 1, null, [], []);

        Assert.Throws<UsageException>(() => files.WriteTo(Path.Combine(root, "out")));

        Assert.Empty(Directory.EnumerateFiles(root, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public void A_missing_target_folder_is_created()
    {
        using var root = TempFolder.Create("files");
        var folder = Path.Combine(root, "new", "folder");
        var files = RaftosFiles.Of("127.0.0.1:8000", 1, null, [], []);

        files.WriteTo(folder);

        Assert.All(files.NamesIn(folder), name => Assert.True(File.Exists(name)));
    }
}
