using Akka.Actor;
using Raft.Persistence;

namespace Raft.Specs.InProcess.Persistence;

/// <summary>The journal's fence needs the sender of each request, wherever Akka.Persistence makes its call.</summary>
public sealed class WritersSpecs
{
    [Fact]
    public async Task The_sender_reaches_another_thread_and_a_call_without_one_fails()
    {
        Task<IActorRef> later;
        using (Writers.CalledBy(ActorRefs.Nobody))
            later = Task.Run(() => Writers.Caller);

        Assert.Same(ActorRefs.Nobody, await later);
        Assert.Equal(JournalProblem.Refused, Assert.Throws<RaftJournalException>(() => Writers.Caller).Problem);
    }
}
