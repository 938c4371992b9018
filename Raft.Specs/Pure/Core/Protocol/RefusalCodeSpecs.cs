using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Specs.Pure.Core.Protocol;

/// <summary>Code acts on the code of a refusal, so its words can change.</summary>
public sealed class RefusalCodeSpecs
{
    [Theory]
    [InlineData("in other words", RefusalCode.TooLarge, RefusalCode.TooLarge)]
    [InlineData("in other words", RefusalCode.None, RefusalCode.None)]
    [InlineData("the command has 9 bytes, and the limit is 8", RefusalCode.None, RefusalCode.TooLarge)]
    [InlineData("the node was removed from the group: use another node", RefusalCode.None, RefusalCode.Removed)]
    internal void A_refusal_keeps_its_code_and_that_of_an_older_peer_gets_one(
        string reason, RefusalCode sent, RefusalCode expected)
    {
        var refusal = new CommandAnswer.Refused(reason) { Code = sent };

        var read = (ClientAnswer)RaftCodec.Decode(RaftCodec.ManifestOf(refusal), RaftCodec.Encode(refusal));

        Assert.Equal((new CommandAnswer.Refused(reason), expected), (read, read.Code));
    }
}
