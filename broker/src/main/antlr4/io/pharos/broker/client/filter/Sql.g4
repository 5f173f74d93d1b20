// The SQL92 subset of Apache RocketMQ's message filters. One token decides every choice, so parsing takes linear time.
grammar Sql;

options { caseInsensitive = true; }

// No EOF: Apache RocketMQ ignores the text after a complete expression.
disjunction : conjunction (OR conjunction)* ;
conjunction : equality (AND equality)* ;
equality : relation equalityTest* ;
equalityTest : (EQ | NE) relation | IS NOT? NULL ;
relation : operand relationTest* ;

relationTest
    : op=(LT | LE | GT | GE) operand
    | NOT? ( op=(CONTAINS | STARTSWITH | ENDSWITH) STRING
           | op=BETWEEN operand AND operand
           | op=IN OPEN STRING (',' STRING)* ')' )
    ;

operand
    : (PLUS | MINUS | NOT) operand
    | OPEN disjunction ')'
    | (NAME | STRING | INTEGER | DECIMAL | TRUE | FALSE | NULL)
    ;

AND : 'and' ;
BETWEEN : 'between' ;
CONTAINS : 'contains' ;
ENDSWITH : 'endswith' ;
FALSE : 'false' ;
IN : 'in' ;
IS : 'is' ;
NOT : 'not' ;
NULL : 'null' ;
OR : 'or' ;
STARTSWITH : 'startswith' ;
TRUE : 'true' ;

EQ : '=' ;
NE : '<>' ;
LT : '<' ;
LE : '<=' ;
GT : '>' ;
GE : '>=' ;
PLUS : '+' ;
MINUS : '-' ;
OPEN : '(' ;

NAME : [a-z_$] [a-z0-9_$]* ;
STRING : ('\'' ~'\''* '\'')+ ;
INTEGER : '0' | [1-9] [0-9]* 'l'? ;
DECIMAL : ([0-9]+ '.' [0-9]* | '.' [0-9]+) EXPONENT? | [0-9]+ EXPONENT ;
fragment EXPONENT : 'e' [+-]? [0-9]+ ;

SPACE : [ \t\r\n\f]+ -> skip ;
COMMENT : ('--' ~[\r\n]* [\r\n] | '/*' .*? '*/') -> skip ;
UNEXPECTED : . ;
