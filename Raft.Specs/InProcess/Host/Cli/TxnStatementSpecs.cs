using System.Text;
using Raft.Host.Api;
using Raft.Host.Cli;
using Raft.Host.Configuration;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

/// <summary><c>raft txn</c> stores values as they are typed.</summary>
public sealed class TxnStatementSpecs
{
    [Theory]
    [InlineData("put g title: \"Hello\"", "g", "title: \"Hello\"")]
    [InlineData("put c \"Ana Lopez\" and \"Bob\"", "c", "\"Ana Lopez\" and \"Bob\"")]
    [InlineData("put b one  two  three", "b", "one  two  three")]
    [InlineData("put j {\"a\": \"b c\"} # all of it", "j", "{\"a\": \"b c\"} # all of it")]
    [InlineData("put q the '90s", "q", "the '90s")]
    [InlineData("put 'a key' \" two words \"", "a key", " two words ")]
    [InlineData("put e ''", "e", "")]
    [InlineData("put a\tb c", "a\tb", "c")]
    [InlineData("put\ta\tb\tc", "a", "b\tc")]
    [InlineData("  PUT A B", "A", "B")]
    [InlineData("set a b", "a", "b")]
    public void A_value_is_the_rest_of_its_statement(string statement, string key, string value) => Assert.Equal(
        [new OperationBody(Put: key, Value: value)], TxnStatements.Read(["# why", statement], Assert.Fail).Then);

    [Fact]
    public void A_TTL_has_its_own_statement_and_an_option_in_a_value_gets_a_warning()
    {
        var warnings = new List<string>();

        var body = TxnStatements.Read(["put-ttl 30s lock me too", "put job me --ttl 30s"], warnings.Add);

        Assert.Equal([new("lock", "me too", Ttl: "30s"), new OperationBody("job", "me --ttl 30s")], body.Then);
        Assert.Contains("write put-ttl", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void Input_that_is_not_valid_text_is_refused_with_its_line()
    {
        var refused = Assert.Throws<UsageException>(
            () => TypedText.Of(Encoding.Latin1.GetBytes("get a\nput x Müller")));

        Assert.StartsWith("Line 2 of the input is not UTF-8", refused.Message, StringComparison.Ordinal);
        Assert.All(
            new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32 },
            encoding => Assert.Equal("Müller", TypedText.Of([.. encoding.Preamble, .. encoding.GetBytes("Müller")])));
    }

    [Fact]
    public async Task The_JSON_of_the_HTTP_API_is_a_transaction_too()
    {
        await using var node = await FakeNode.Start();

        var done = await CliRun.Run(
            "txn", """{"then":[{"put":"a","value":" 1 "},{"get":"a"}]}""", "--nodes", $"{node.Address}");

        Assert.Equal(new CliRun(0, "a\t 1 \ndone at 1\n", ""), done);
    }
}
