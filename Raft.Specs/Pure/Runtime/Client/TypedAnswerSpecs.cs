using Raft.Actors.Client;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Runtime.Client;

/// <summary>What a user sees who prints the answer of a typed client.</summary>
public sealed class TypedAnswerSpecs
{
    [Fact]
    public void An_answer_as_text_has_its_value_and_no_bytes()
    {
        var done = new CommandAnswer.Committed(12, 3, new byte[63]);

        Assert.Equal("TypedAnswer { Value = 7, Index = 12, Term = 3 }", $"{new TypedAnswer<int>(done, 7)}");
        Assert.Equal(
            "TypedAnswer { Outcome = Busy { Reason = full } }",
            $"{new TypedAnswer<int>(new CommandAnswer.Busy("full"), 0)}");
    }
}
