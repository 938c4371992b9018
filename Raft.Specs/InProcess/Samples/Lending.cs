using Raft.Actors.Machines;

namespace Books;

public sealed record Loan([RaftIndex] string Member, [RaftIndex] DateOnly? Due);

[RaftType("lend")] public sealed record Lend(long Book, Loan Loan) : IRaftCommand;
[RaftType("all")] public sealed record AllLoans(string? Next) : IRaftQuery<RaftPage<RaftItem<long, Loan>>>;
[RaftType("books-of")] public sealed record BooksOf(string Member, string? Next) : IRaftQuery<RaftPage<long>>;
[RaftType("overdue")] public sealed record CountOverdue(DateOnly Today) : IRaftQuery<int>;

public sealed class Lending : RaftMachine<RaftMap<long, Loan>>
{
    public Lending() : base([])
    {
        Command((Lend lend) => { State = State.SetItem(lend.Book, lend.Loan); });
        Query((AllLoans query) => State.Seek().Page(50, query.Next));
        Query((BooksOf query) =>
            State.Seek(loan => loan.Member).At(query.Member).Page(50, query.Next).Select(item => item.Key));
        Query((CountOverdue query) => State.Seek(loan => loan.Due).Before(query.Today).Count());
    }
}
