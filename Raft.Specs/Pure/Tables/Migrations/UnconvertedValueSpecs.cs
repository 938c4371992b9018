using System.Text;
using System.Text.Json;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>In each case the two functions turn <c>N</c> into 0, and a capital letter into a small one.</summary>
public sealed class UnconvertedValueSpecs
{
    [Theory]
    [InlineData("{'A':1,'N':5}", "{'A':2,'N':0}", "{'A':2,'N':5}")]
    [InlineData("{'A':'X','B':1}", "{'A':'x','B':2}", "{'A':'X','B':2}")]
    [InlineData("{'A':'X','B':1}", "{'A':'y','B':1}", "{'A':'y','B':1}")]
    [InlineData("{'In':{'A':1,'N':5}}", "{'In':{'A':2,'N':0}}", "{'In':{'A':2,'N':5}}")]
    [InlineData("{'In':{'A':1,'N':5}}", "{'In':null}", "{'In':null}")]
    [InlineData("[{'A':1,'N':5},{'A':2,'N':0}]", "[{'A':3,'N':0},{'A':1,'N':0}]", "[{'A':3,'N':0},{'A':1,'N':5}]")]
    [InlineData("[{'A':1,'N':5},{'A':2,'N':5}]", "[{'A':2,'N':0}]", "[{'A':2,'N':5}]")]
    [InlineData("[{'A':1,'N':5}]", "[{'A':2,'N':0}]", null)]
    public void What_a_command_has_not_changed_keeps_its_stored_value(string stored, string next, string? kept)
    {
        var seen = stored.Replace("'N':5", "'N':0").Replace("'X'", "'x'");

        var (json, isWhole) = UnconvertedValues.Keep(Parse(stored), Parse(seen), Parse(next));

        Assert.Equal(kept, isWhole ? Encoding.UTF8.GetString(json.Span).Replace('"', '\'') : null);

        static JsonElement Parse(string text) => JsonElement.Parse(text.Replace('\'', '"'));
    }
}
